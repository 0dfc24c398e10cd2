/** Hosts that mean "this computer" to whoever opens them, as `URL` spells them. */
const LOCAL_HOST = /^((.+\.)?localhost\.?|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/;

/** Whether a link leads nowhere on another device. */
export function isLocalLink(link: string): boolean {
  return LOCAL_HOST.test(new URL(link).hostname);
}
