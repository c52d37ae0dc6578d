//! What all modules share: how requests and answers pass between JavaScript and Rust. `book/web/simulator/module.js` is the other side.
//!
//! The host calls `reserve`, writes a request as JSON to the address that it gets, and calls `serve`. The module sends progress, the
//! answer or the text of a panic through the host's function `tell`.

use std::cell::RefCell;

/// Answers a request. It reports its progress to the second argument, which says whether to go on.
pub type Handler = fn(&str, faultlab_ops::api::Progress<'_>) -> String;

/// What a text for the host is.
#[repr(u32)]
enum Kind {
    Answer = 0,
    Progress = 1,
    Panic = 2,
    Call = 3,
}

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    /// The host copies the text before it returns. Zero asks the module to end its work early.
    safe fn tell(kind: Kind, text: *const u8, length: usize) -> u32;
}

thread_local! {
    static REQUEST: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

fn send(kind: Kind, text: &str) -> bool {
    tell(kind, text.as_ptr(), text.len()) != 0
}

/// Calls the host, which writes its reply as it writes a request.
pub fn call(text: &str) -> String {
    send(Kind::Call, text);
    String::from_utf8_lossy(&REQUEST.take()).into_owned()
}

/// Makes room for a request of so many bytes.
#[unsafe(no_mangle)]
pub extern "C" fn reserve(length: usize) -> *mut u8 {
    REQUEST.with_borrow_mut(|request| {
        *request = vec![0; length];
        request.as_mut_ptr()
    })
}

/// Answers the request that the host has written. Each module calls this from its export `serve`.
pub fn serve(handler: Handler) {
    // A panic cannot be caught on this target. It ends in a trap, which has no text.
    std::panic::set_hook(Box::new(|panic| {
        send(Kind::Panic, &panic.to_string());
    }));
    let request = REQUEST.take();
    let answer = handler(&String::from_utf8_lossy(&request), &mut |progress| send(Kind::Progress, progress));
    send(Kind::Answer, &answer);
}
