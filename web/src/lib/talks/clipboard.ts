/** Puts a text on the clipboard; false where the reader was shown it to copy instead. */
export async function copy(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // Only a page on this machine or over TLS may use the clipboard.
    prompt('Copy it from here:', text);
    return false;
  }
}
