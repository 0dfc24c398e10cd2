// The page title, for tabs, bookmarks and screen readers.

/** Keeps the title set to what `parts` returns, most specific first, while the calling component is mounted. */
export function setPageTitle(parts: () => readonly (string | null | undefined)[]): void {
  $effect(() => {
    document.title = [...parts().filter((part) => part), 'Parlor'].join(' · ');
  });
}
