// Package libraries shows how the catalogue's patterns look with Go's usual libraries.
// A page quotes a file after its imports, so each file must read well alone.
// Its test shows what the library's default does, and that the file's code does not.
//
// The tests need etcd and redis-server in PATH, and servers of their own:
//
//	demos/with postgres,redis go test -C book/code/go-libraries ./...
package libraries
