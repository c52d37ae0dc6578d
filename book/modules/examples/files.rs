//! The module that imports files and judges histories. It has no pattern.

/// Answers a request about a user's files.
#[unsafe(no_mangle)]
pub extern "C" fn serve() {
    faultlab_modules::serve(|request, _| faultlab_ops::api::files::answer(request));
}
