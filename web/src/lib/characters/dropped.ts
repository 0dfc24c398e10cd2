// Reads what is dropped onto the page, including whole folders.

export interface PickedFile {
  file: File;
  /** Its name, after the folders that it is in. */
  path: string;
}

export const picked = (file: File): PickedFile => ({ file, path: file.webkitRelativePath || file.name });

/** Call it during the event, because the browser empties the list afterwards. */
export async function droppedFiles({ items }: DataTransfer): Promise<PickedFile[]> {
  const readings = [...items].map((item) => {
    const entry = item.webkitGetAsEntry();
    const file = item.getAsFile();
    return entry?.isDirectory ? filesIn(entry) : file ? [picked(file)] : [];
  });
  return (await Promise.all(readings)).flat();
}

async function filesIn(entry: FileSystemEntry): Promise<PickedFile[]> {
  if (entry.isFile) {
    const file = await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject));
    return [{ file, path: entry.fullPath.slice(1) }];
  }

  // SillyTavern's own folder has tens of thousands of files in these.
  if (['node_modules', '.git'].includes(entry.name)) return [];

  const reader = (entry as FileSystemDirectoryEntry).createReader();
  let files: PickedFile[] = [];
  // A reader gives at most a hundred entries at a time.
  for (;;) {
    const entries = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (entries.length === 0) return files;
    files = files.concat(...(await Promise.all(entries.map(filesIn))));
  }
}
