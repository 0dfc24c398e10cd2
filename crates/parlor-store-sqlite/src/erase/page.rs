//! Parses database pages, just enough to know which of their bytes are in use. <https://sqlite.org/fileformat2.html>
//!
//! A page that doesn't parse gives `None` and is left unchanged.

/// The first page begins with the header of the file.
const FILE_HEADER: usize = 100;
/// Offset in the file header of the first freelist page's number.
const FIRST_FREE: usize = 32;
/// A free block's header: the offset of the next block, and its own size.
const BLOCK_HEADER: usize = 4;
/// An overflow page begins with the number of the next one.
const OVERFLOW_HEADER: usize = 4;
/// A freelist trunk page begins with the next trunk's number and the count of free pages it lists.
const TRUNK_HEADER: usize = 8;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PageKind {
    InnerIndex,
    InnerTable,
    LeafIndex,
    LeafTable,
}

/// The part of a cell that doesn't fit on its page: the first overflow page, and the size in bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Overflow {
    pub(super) first: u32,
    pub(super) bytes: usize,
}

/// A b-tree page.
pub(super) struct TreePage<'a> {
    data: &'a [u8],
    kind: PageKind,
    header: usize,
    cells: usize,
    /// Where the cell pointer array ends.
    listed: usize,
    /// Where the cells begin.
    content: usize,
}

impl<'a> TreePage<'a> {
    pub(super) fn read(number: u32, data: &'a [u8]) -> Option<Self> {
        let header = if number == 1 { FILE_HEADER } else { 0 };
        let (kind, length) = match data.get(header)? {
            2 => (PageKind::InnerIndex, 12),
            5 => (PageKind::InnerTable, 12),
            10 => (PageKind::LeafIndex, 8),
            13 => (PageKind::LeafTable, 8),
            _ => return None,
        };
        let cells = two(data, header + 3)?;
        let listed = header + length + 2 * cells;
        let content = match two(data, header + 5)? {
            0 => 1 << 16,
            content => content,
        };
        (listed <= content && content <= data.len()).then_some(Self {
            data,
            kind,
            header,
            cells,
            listed,
            content,
        })
    }

    pub(super) fn is_leaf(&self) -> bool {
        matches!(self.kind, PageKind::LeafIndex | PageKind::LeafTable)
    }

    /// The pages below this one.
    pub(super) fn children(&self) -> Option<Vec<u32>> {
        if self.is_leaf() {
            return Some(Vec::new());
        }
        let last = four(self.data, self.header + 8)?;
        let others = self.cells().map(|cell| four(self.data, cell?));
        others.chain([Some(last)]).collect()
    }

    /// The offsets of its cells.
    fn cells(&self) -> impl Iterator<Item = Option<usize>> {
        let list = self.listed - 2 * self.cells;
        (0..self.cells).map(move |n| two(self.data, list + 2 * n))
    }

    /// The parts of its cells that are on overflow pages.
    pub(super) fn overflows(&self) -> Option<Vec<Overflow>> {
        let overflow = |cell: Option<usize>| {
            let mut at = cell?;
            match self.kind {
                PageKind::InnerTable => return Some(None),
                PageKind::InnerIndex => at += 4,
                PageKind::LeafIndex | PageKind::LeafTable => {}
            }
            let (bytes, length) = varint(self.data, at)?;
            at += length;
            if self.kind == PageKind::LeafTable {
                at += varint(self.data, at)?.1;
            }
            let here = self.here(bytes);
            if here == bytes {
                return Some(None);
            }
            let first = four(self.data, at + here)?;
            let bytes = bytes - here;
            Some(Some(Overflow { first, bytes }))
        };
        let all: Option<Vec<_>> = self.cells().map(overflow).collect();
        Some(all?.into_iter().flatten().collect())
    }

    /// How many of a cell's bytes are on its page.
    fn here(&self, bytes: usize) -> usize {
        let usable = self.data.len();
        let most = match self.kind {
            PageKind::LeafTable => usable - 35,
            _ => (usable - 12) * 64 / 255 - 23,
        };
        if bytes <= most {
            return bytes;
        }
        let least = (usable - 12) * 32 / 255 - 23;
        let even = least + (bytes - least) % (usable - OVERFLOW_HEADER);
        if even <= most { even } else { least }
    }

    /// The bytes that belong to no cell, except for gaps of up to three bytes between cells.
    fn unused(&self) -> Option<Vec<std::ops::Range<usize>>> {
        let between = self.listed..self.content;
        let mut unused = vec![between];
        let (mut block, mut before) = (two(self.data, self.header + 1)?, 0);
        while block != 0 {
            let (next, size) = (two(self.data, block)?, two(self.data, block + 2)?);
            let makes_sense = block >= self.content
                && block > before
                && size >= BLOCK_HEADER
                && block + size <= self.data.len();
            if !makes_sense {
                return None;
            }
            unused.push(block + BLOCK_HEADER..block + size);
            (before, block) = (block, next);
        }
        Some(unused)
    }
}

/// Zeroes the unused bytes of a b-tree page. Returns false if they were already zero.
pub(super) fn clean_tree_page(number: u32, data: &mut [u8]) -> Option<bool> {
    let unused = TreePage::read(number, data)?.unused()?;
    let mut cleaned = false;
    for range in unused {
        cleaned |= clean(data.get_mut(range)?);
    }
    Some(cleaned)
}

/// How many bytes an overflow page of this size holds.
pub(super) fn overflow_room(size: usize) -> usize {
    size - OVERFLOW_HEADER
}

/// The next page in an overflow chain; 0 at the end.
pub(super) fn after_overflow(data: &[u8]) -> Option<u32> {
    four(data, 0)
}

/// Zeroes the unused tail of an overflow page.
pub(super) fn clean_overflow_page(data: &mut [u8], bytes: usize) -> Option<bool> {
    Some(clean(data.get_mut(OVERFLOW_HEADER + bytes..)?))
}

/// The first freelist trunk page; 0 if there is none.
pub(super) fn first_free(first_page: &[u8]) -> Option<u32> {
    four(first_page, FIRST_FREE)
}

/// Reads a freelist trunk page: the next trunk, and the free pages that this one lists.
pub(super) fn free_list(data: &[u8]) -> Option<(u32, Vec<u32>)> {
    let names = (0..free_names(data)?).map(|n| four(data, TRUNK_HEADER + 4 * n));
    Some((four(data, 0)?, names.collect::<Option<_>>()?))
}

fn free_names(data: &[u8]) -> Option<usize> {
    let names = usize::try_from(four(data, 4)?).ok()?;
    (TRUNK_HEADER + 4 * names <= data.len()).then_some(names)
}

/// Zeroes the unused tail of a freelist trunk page.
pub(super) fn clean_free_list(data: &mut [u8]) -> Option<bool> {
    let end = TRUNK_HEADER + 4 * free_names(data)?;
    Some(clean(data.get_mut(end..)?))
}

/// Zeroes bytes. Returns false if they were already zero.
pub(super) fn clean(bytes: &mut [u8]) -> bool {
    let had_something = bytes.iter().any(|byte| *byte != 0);
    if had_something {
        bytes.fill(0);
    }
    had_something
}

fn two(data: &[u8], at: usize) -> Option<usize> {
    let bytes = data.get(at..at + 2)?.try_into().ok()?;
    Some(usize::from(u16::from_be_bytes(bytes)))
}

fn four(data: &[u8], at: usize) -> Option<u32> {
    let bytes = data.get(at..at + 4)?.try_into().ok()?;
    Some(u32::from_be_bytes(bytes))
}

/// Reads a varint of 1 to 9 bytes: its value and its length.
fn varint(data: &[u8], at: usize) -> Option<(usize, usize)> {
    let mut value = 0_u64;
    for n in 0..8 {
        let byte = *data.get(at + n)?;
        value = value << 7 | u64::from(byte & 0x7f);
        if byte < 0x80 {
            return Some((usize::try_from(value).ok()?, n + 1));
        }
    }
    value = value << 8 | u64::from(*data.get(at + 8)?);
    // A negative rowid comes out as a large number here; sizes never do.
    Some((usize::try_from(value).ok()?, 9))
}
