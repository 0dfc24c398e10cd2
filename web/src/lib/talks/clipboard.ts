/** Copies a text to the clipboard; false if it was shown to the user to copy instead. */
export async function copy(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // Only a page on localhost or over TLS has `navigator.clipboard`.
    if (copyByCommand(text)) return true;
    prompt('Copy it from here:', text);
    return false;
  }
}

/** The legacy method, which copies the current selection. */
function copyByCommand(text: string): boolean {
  const focused = document.activeElement;
  const field = Object.assign(document.createElement('textarea'), { value: text, readOnly: true, className: 'hidden-text' });
  Object.assign(field.style, { position: 'fixed', whiteSpace: 'pre' });
  // An open sheet traps the focus, so the field must be inside it.
  (focused?.closest('[role=dialog], dialog') ?? document.body).append(field);
  field.select();
  const isCopied = document.execCommand('copy');
  field.remove();
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  return isCopied;
}
