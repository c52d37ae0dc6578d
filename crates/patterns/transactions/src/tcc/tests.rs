//! Single situations, message by message: the files in `conversations/`.

use faultlab_search::testing::conversations::Conversations;
use faultlab_transactions::tcc::Tcc;

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Tcc, "src/tcc/conversations").check();
}
