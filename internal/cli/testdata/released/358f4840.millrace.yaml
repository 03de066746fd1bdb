# Flags for millrace run. Paths are relative to this file.
from-hub: [git-clone=0.9]
storage-class: fast
