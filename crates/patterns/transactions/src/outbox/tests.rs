//! Single situations, message by message: the files in `conversations/`.

use faultlab_search::testing::conversations::Conversations;
use faultlab_transactions::outbox::Outbox;

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Outbox, "src/outbox/conversations").check();
}
