package kit

import (
	"errors"
	"flag"
	"fmt"
	"net/url"
	"strings"
	"time"
)

// Positive defines a flag for a duration that must be longer than zero, such as a ticker's.
func Positive(name string, value time.Duration, usage string) *time.Duration {
	flag.Func(name, fmt.Sprintf("%s (default %v)", usage, value), func(text string) (err error) {
		if value, err = time.ParseDuration(text); err != nil || value <= 0 {
			return errors.New("it must be a duration above zero, such as 200ms")
		}
		return nil
	})
	return &value
}

// URL defines a flag for the address of an HTTP server, to which a path can be appended. Without
// this check, a program that retries would take a mistyped address for an outage.
func URL(name, value, usage string) *string {
	flag.Func(name, fmt.Sprintf("%s (default %s)", usage, value), func(text string) (err error) {
		value, err = baseURL(text)
		return err
	})
	return &value
}

// URLs is URL for a list with commas.
func URLs(name, value, usage string) *[]string {
	list := strings.Split(value, ",")
	flag.Func(name, fmt.Sprintf("%s (default %s)", usage, value), func(text string) (err error) {
		list = strings.Split(text, ",")
		for index := range list {
			if list[index], err = baseURL(list[index]); err != nil {
				return err
			}
		}
		return nil
	})
	return &list
}

func baseURL(text string) (string, error) {
	parsed, err := url.Parse(text)
	isHTTP := err == nil && (parsed.Scheme == "http" || parsed.Scheme == "https")
	if !isHTTP || parsed.Host == "" || strings.ContainsAny(text, "?#") {
		return "", errors.New("it must be an address such as http://localhost:8080")
	}
	return strings.TrimRight(text, "/"), nil
}
