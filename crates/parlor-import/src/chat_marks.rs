//! Recognises the file of one chat by its first JSON object. The card reader uses this too, to explain its error.

use parlor_cards::Members;

pub(crate) fn is_of_silly_tavern(first: &Members) -> bool {
    let names_both = first.has("user_name") && first.has("character_name");
    names_both || first.has("chat_metadata") || first.has("mes")
}

pub(crate) fn is_of_parlor(first: &Members) -> bool {
    first.has_items("lines") && first.has("character")
}
