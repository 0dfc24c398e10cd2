/**
 * Hosts that refer to the computer that opens the link, in the form that `URL` normalises them to.
 */
const LOCAL_HOST = /^((.+\.)?localhost\.?|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/;

/** Whether a link works only on this computer. */
export function isLocalLink(link: string): boolean {
  return LOCAL_HOST.test(new URL(link).hostname);
}
