//! The module that outlines and edits the text of an architecture. It has no pattern.

/// Answers a request about that text.
#[unsafe(no_mangle)]
pub extern "C" fn serve() {
    faultlab_modules::serve(|request, _| faultlab_ops::api::architecture::answer(request));
}
