//! Removes a card's references to files that came packed with it. Of those, Parlor keeps only the picture.

use super::parsed::ParsedParts;
use super::{Card, Members};
use serde_json::Value;

/// How a card refers to a file in its own archive or PNG. Both spellings of the first are in use.
const PACKED_SCHEMES: [&str; 3] = ["embeded://", "embedded://", "__asset:"];
/// The lists in which RisuAI's cards of version 2 name files. Each item is a list whose second element is the reference.
const RISU_LISTS: [&str; 2] = ["emotions", "additionalAssets"];

impl Card {
    /// A copy of the card in which a packed icon is the file's own picture, and no other packed file is named.
    #[must_use]
    pub fn without_packed_assets(&self) -> Self {
        let mut card = self.clone();
        card.parsed = ParsedParts::default();

        if self
            .data
            .objects("assets")
            .any(|asset| is_packed(&asset.text("uri")))
        {
            card.data.put("assets", &self.unpacked_assets());
        }
        if let Some(mut extensions) = self.data.object("extensions")
            && let Some(mut risu) = extensions.object("risuai")
            && remove_packed_from_risu(&mut risu)
        {
            extensions.put("risuai", &risu);
            card.data.put("extensions", &extensions);
        }
        card
    }

    fn unpacked_assets(&self) -> Vec<Members> {
        let fields = self.fields();
        let mut icon = fields.icon();
        let mut assets = Vec::new();
        for mut asset in self.data.objects("assets") {
            let uri = asset.text("uri");
            if is_packed(&uri) {
                // Of the packed assets only the icon stays, and only once.
                let packed_icon =
                    icon.take_if(|icon| icon.uri == uri && asset.text("type") == icon.kind);
                if packed_icon.is_none() {
                    continue;
                }
                asset.put("uri", &"ccdefault:");
            }
            assets.push(asset);
        }
        assets
    }
}

fn is_packed(uri: &str) -> bool {
    PACKED_SCHEMES.iter().any(|scheme| uri.starts_with(scheme))
}

/// Returns true if it has removed anything.
fn remove_packed_from_risu(risu: &mut Members) -> bool {
    let mut has_changed = false;
    for key in RISU_LISTS {
        let mut items: Vec<Value> = risu.get(key).unwrap_or_default();
        let before = items.len();
        items.retain(|item| !item[1].as_str().is_some_and(is_packed));
        if items.len() < before {
            risu.put(key, &items);
            has_changed = true;
        }
    }
    has_changed
}
