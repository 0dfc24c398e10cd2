// The voices that have been chosen for characters. They are kept in this browser, because each device has other voices.

/** `key` is the id of a character of the user's own, who may have namesakes or be renamed, and otherwise the name. */
export interface VoicedCharacter {
  key: string;
  name: string;
}

/** The characters of the open talk. */
export const voicedInTalk = $state<{ all: readonly VoicedCharacter[] }>({ all: [] });

/** The URI of a character's voice; empty if none has been chosen. */
export function assignedVoice(key: string): string {
  try {
    return localStorage.getItem(`parlor.voice.${key}`) ?? '';
  } catch {
    return '';
  }
}

/** Returns false if the browser forbids storage. */
export function assignVoice(key: string, uri: string): boolean {
  try {
    localStorage.setItem(`parlor.voice.${key}`, uri);
    return true;
  } catch {
    return false;
  }
}
