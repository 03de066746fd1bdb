package git

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// The channel numbers of git's side-band protocol, which multiplexes data and messages.
const (
	bandData = 1 + iota
	bandProgress
	bandError
)

const maxMessageBytes = 1024

// delimiterPacket separates a command from its arguments in protocol version 2.
const delimiterPacket = "0001"

// requestV2 asks the server for protocol version 2. It is sent in the HTTP header Git-Protocol or, over SSH, in the variable GIT_PROTOCOL.
const requestV2 = "version=2"

// A serverError is a message that the server sent for the user to read.
type serverError string

func (e serverError) Error() string { return string(e) }

// packetReader reads git's pkt-line format. go-git's scanner cannot read protocol version 2.
type packetReader struct {
	reader io.Reader
	buffer []byte
}

// next returns a packet that is valid until the next call. Flush and delimiter packets
// are empty. An ERR packet becomes a serverError.
func (p *packetReader) next() ([]byte, error) {
	var prefix [4]byte
	if _, err := io.ReadFull(p.reader, prefix[:]); err != nil {
		return nil, err
	}
	length, err := strconv.ParseUint(string(prefix[:]), 16, 16)
	if err != nil {
		return nil, errors.New("invalid packet length")
	}
	size := max(0, int(length)-len(prefix))
	if cap(p.buffer) < size {
		p.buffer = make([]byte, size)
	}
	packet := p.buffer[:size]
	if _, err := io.ReadFull(p.reader, packet); errors.Is(err, io.EOF) {
		return nil, io.ErrUnexpectedEOF
	} else if err != nil {
		return nil, err
	}
	if message, failed := bytes.CutPrefix(packet, []byte("ERR ")); failed {
		return nil, serverError(message)
	}
	return packet, nil
}

func (p *packetReader) nextLine() (string, error) {
	packet, err := p.next()
	return strings.TrimSuffix(string(packet), "\n"), err
}

// encodePackets returns lines as packets. An empty line becomes a flush packet.
func encodePackets(lines ...string) string {
	var out strings.Builder
	for _, line := range lines {
		if line == "" {
			out.WriteString("0000")
		} else {
			fmt.Fprintf(&out, "%04x%s\n", len(line)+5, line)
		}
	}
	return out.String()
}

// sideBandReader reads the data channel of a side-band stream.
type sideBandReader struct {
	packets             *packetReader
	unreadData          []byte
	lastProgressMessage string // the last progress message, which often explains a following error
}

func (s *sideBandReader) Read(into []byte) (int, error) {
	for len(s.unreadData) == 0 {
		switch packet, err := s.packets.next(); {
		case err != nil:
			return 0, err
		case len(packet) == 0:
			return 0, io.EOF
		case packet[0] == bandData:
			s.unreadData = packet[1:]
		case packet[0] == bandProgress:
			s.lastProgressMessage = string(packet[1:min(len(packet), maxMessageBytes/2)])
		case packet[0] == bandError:
			return 0, serverError(s.lastProgressMessage + " " + string(packet[1:]))
		default:
			return 0, errors.New("invalid side-band channel")
		}
	}
	n := copy(into, s.unreadData)
	s.unreadData = s.unreadData[n:]
	return n, nil
}
