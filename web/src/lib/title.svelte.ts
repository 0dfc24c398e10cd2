// The title of the page, as tabs, bookmarks and screen readers have it.

/** Keeps the title at what `parts` gives, the most particular first, for as long as the calling component lives. */
export function entitle(parts: () => readonly (string | null | undefined)[]): void {
  $effect(() => {
    document.title = [...parts().filter((part) => part), 'Parlor'].join(' · ');
  });
}
