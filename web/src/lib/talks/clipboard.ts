/** Copies a text to the clipboard; false if it was shown to the user to copy instead. */
export async function copy(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // Only a page on localhost or over TLS may use the clipboard.
    prompt('Copy it from here:', text);
    return false;
  }
}
