package fastjson

import (
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kjson "sigs.k8s.io/json"

	"millrace/internal/base/jsoncursor"
)

// A decoder follows a plan through valid JSON. Each method decodes the next value into a zero value, and returns false to give up.
type decoder struct {
	jsoncursor.Cursor

	strict bool
	block  strings.Builder // holds the latest short strings
}

func (d *decoder) decode(p *plan, v reflect.Value) bool {
	if p.method == byOwnMethod { // the method also gets a null
		u, _ := reflect.TypeAssert[json.Unmarshaler](v.Addr())
		return u.UnmarshalJSON(d.Value()) == nil
	}
	if d.Null() {
		return true
	}
	switch first := d.Peek(); p.method {
	case asString:
		return first == '"' && d.decodeString(v)
	case asBool:
		v.SetBool(first == 't')
		d.Value()
		return first == 't' || first == 'f'
	case asInteger:
		n, err := strconv.ParseInt(string(d.Value()), 10, 64)
		v.SetInt(n)
		return err == nil && !v.OverflowInt(n)
	case asStruct:
		return first == '{' && d.decodeStruct(p, v)
	case asPointer:
		v.Set(reflect.New(v.Type().Elem()))
		return d.decode(p.element, v.Elem())
	case asSlice:
		return first == '[' && d.decodeSlice(p, v)
	case asMap:
		return first == '{' && d.decodeMap(p, v)
	case asStringMap:
		return first == '{' && d.decodeStringMap(v)
	case asUntypedMap:
		return first == '{' && d.decodeUntypedMap(v)
	case asTime:
		return first == '"' && d.decodeTime(v)
	default:
		return kjson.UnmarshalCaseSensitivePreserveInts(d.Value(), v.Addr().Interface()) == nil
	}
}

func (d *decoder) decodeString(v reflect.Value) bool {
	v.SetString(d.text())
	return true
}

// A fieldSet has one bit for each field of a struct.
type fieldSet [maxFields / 64]uint64

// add reports whether the field is new.
func (s *fieldSet) add(number int) bool {
	word, bit := &s[number/64], uint64(1)<<(number%64)
	isNew := *word&bit == 0
	*word |= bit
	return isNew
}

func (d *decoder) decodeStruct(p *plan, v reflect.Value) bool {
	var seen fieldSet
	for more := d.Enter(); more; more = d.Next() {
		f, known := p.fields[string(d.Name())]
		if !known && !d.strict {
			d.Value()
			continue
		}
		if !known || !seen.add(f.number) || !d.decode(f.plan, v.FieldByIndex(f.index)) {
			return false
		}
	}
	return true
}

// decodeSlice counts the items first, so that it allocates once.
func (d *decoder) decodeSlice(p *plan, v reflect.Value) bool {
	ahead, count := d.Cursor, 0
	for more := ahead.Enter(); more; more = ahead.Next() {
		ahead.Value()
		count++
	}
	if count == 0 {
		v.Set(reflect.MakeSlice(v.Type(), 0, 0))
	}
	v.Grow(count)
	v.SetLen(count)
	for i, more := 0, d.Enter(); more; i, more = i+1, d.Next() {
		if !d.decode(p.element, v.Index(i)) {
			return false
		}
	}
	return true
}

func (d *decoder) decodeMap(p *plan, v reflect.Value) bool {
	v.Set(reflect.MakeMap(v.Type()))
	key, element := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
	count := 0
	for more := d.Enter(); more; more = d.Next() {
		key.SetString(d.keep(d.Name()))
		if element.SetZero(); !d.decode(p.element, element) {
			return false
		}
		v.SetMapIndex(key, element)
		count++
	}
	return v.Len() == count
}

func (d *decoder) decodeStringMap(v reflect.Value) bool {
	m, count := map[string]string{}, 0
	for more := d.Enter(); more; more = d.Next() {
		key := d.keep(d.Name())
		if d.Peek() != '"' {
			return false
		}
		m[key] = d.text()
		count++
	}
	v.Set(reflect.ValueOf(m))
	return len(m) == count
}

func (d *decoder) decodeUntypedMap(v reflect.Value) bool {
	m, ok := d.untypedObject(nil)
	v.Set(reflect.ValueOf(m))
	return ok
}

func (d *decoder) decodeTime(v reflect.Value) bool {
	parsed, err := time.Parse(time.RFC3339, string(d.Text()))
	t, _ := reflect.TypeAssert[*metav1.Time](v.Addr())
	t.Time = parsed.Local() //nolint:gosmopolitan // as metav1.Time.UnmarshalJSON does
	return err == nil
}

// Short strings are copied into shared blocks, which saves most of a decode's allocations. A caller that
// keeps one string keeps its block alive, so the blocks are small.
const (
	blockSize       = 256
	maxSharedString = 96
)

// text consumes a string and returns its contents.
func (d *decoder) text() string {
	quoted, isPlain := d.Quoted()
	if isPlain {
		return d.keep(quoted[1 : len(quoted)-1])
	}
	var buffer [512]byte
	return d.keep(jsoncursor.AppendUnquoted(buffer[:0], quoted))
}

// keep returns a copy of text.
func (d *decoder) keep(text []byte) string {
	if len(text) > maxSharedString {
		return string(text)
	}
	if d.block.Cap()-d.block.Len() < len(text) {
		d.block.Reset()
		d.block.Grow(min(blockSize, len(text)+len(d.Data)-d.Pos))
	}
	start := d.block.Len()
	d.block.Write(text)
	return d.block.String()[start:]
}
