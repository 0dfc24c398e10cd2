// Whether this browser reads lines aloud and takes dictation. Both are off until they are chosen.

type VoiceChoice = 'readsAloud' | 'allowsRemoteVoices' | 'dictates';

function kept(choice: VoiceChoice): boolean {
  try {
    return localStorage.getItem(`parlor.${choice}`) === 'true';
  } catch {
    // Storage can be forbidden; the page works without.
    return false;
  }
}

export const voiceChoices = $state({ readsAloud: kept('readsAloud'), allowsRemoteVoices: kept('allowsRemoteVoices'), dictates: kept('dictates') });

export function choose(choice: VoiceChoice, isOn: boolean): void {
  voiceChoices[choice] = isOn;
  try {
    localStorage.setItem(`parlor.${choice}`, String(isOn));
  } catch {
    // The choice then lasts only until the page is closed.
  }
}
