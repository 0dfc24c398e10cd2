//! Finds the pictures of the cast in the directory that `[world] faces` names.

use super::context::CheckContext;
use parlor_model::text::name::Slug;
use parlor_model::text::spelling::shorten;
use parlor_world::{Character, Face};
use std::collections::BTreeMap;

/// Maximum total size of a world's faces, in bytes.
const FACES_BYTES_MAX: usize = 64 << 20;

/// Loads the faces that exist. A missing one is not an error, because the page then draws one.
pub(super) fn find(
    context: &CheckContext<'_>,
    directory: Option<&str>,
    cast: &mut [Character],
) -> BTreeMap<Slug, Face> {
    let mut faces = BTreeMap::new();
    let Some(directory) = directory.map(|name| name.trim_end_matches(['/', '\\'])) else {
        return faces;
    };
    let at = "/world/faces";
    let Some(directory) = context.path_inside(directory, at) else {
        return faces;
    };

    let mut total_bytes = 0;
    for character in cast {
        let found = Face::EXTENSIONS.iter().find_map(|extension| {
            let path = format!("{directory}/{}.{extension}", character.slug);
            (context.read)(&path).ok().map(|bytes| (path, bytes))
        });
        let Some((path, bytes)) = found else {
            continue;
        };

        total_bytes += bytes.len();
        if total_bytes > FACES_BYTES_MAX {
            let mib = FACES_BYTES_MAX >> 20;
            context.report(at, format!("the faces take more than {mib} MiB together"));
            break;
        }

        match Face::new(bytes) {
            Ok(face) => {
                character.picture = true;
                faces.insert(character.slug.clone(), face);
            }
            Err(reason) => context.report(at, format!("'{}' {reason}", shorten(&path))),
        }
    }
    faces
}
