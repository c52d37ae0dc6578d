//! Single situations, message by message: the files in `conversations/`.

use faultlab_basics::echo::Echo;
use faultlab_search::testing::conversations::Conversations;

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Echo, "src/echo/conversations").check();
}
