// A sample nest for people who have none yet: a conversation made up from what a world's kinds like and
// dislike. Real conversations are private to their owners.

import type { Candidate, Mood, CompanionConversation } from './companions.svelte';

/**
 * Picks a kind that likes a topic, one that dislikes it, and a third. Each `round` picks a
 * different three.
 */
export function sampleOf(world: string, kinds: readonly Candidate[], round: number): CompanionConversation | null {
  const turned = kinds.map((_, at) => kinds[(at + round * 5) % kinds.length]).filter((kind) => kind !== undefined);
  const [fan, ...others] = turned;
  if (!fan || others.length === 0) return null;
  const disputed = fan.likes.find((like) => others.some(({ dislikes }) => dislikes.includes(like)));
  const topic = disputed ?? fan.likes[0] ?? 'the weather';
  const critic = others.find(({ dislikes }) => dislikes.includes(topic));
  const friend = others.find((kind) => kind !== critic && kind.likes.includes(topic)) ?? others.find((kind) => kind !== critic);
  const script: [Candidate | undefined, string][] = [
    [fan, `Nobody is home. At last we can talk about ${topic}!`],
    [critic, `Not ${topic} again, ${fan.name}. I have been nice all week.`],
    [friend, critic ? `I’m with ${fan.name}. Sorry, ${critic.name}.` : 'I thought you would never ask.'],
    [critic, 'Two against one. I shall remember this.'],
    [fan, 'Wait until our person hears of it. Do we have a person yet?'],
  ];
  const moods: [Candidate | undefined, Mood][] = [[fan, 'happy'], [critic, 'unhappy'], [friend, 'happy']];
  return {
    id: `sample-${round}`,
    world,
    topic,
    about: 'topic',
    coins: 0,
    conflict: critic !== undefined,
    createdAt: new Date().toISOString(),
    readAt: null,
    participants: moods.flatMap(([kind, moodAfter]) =>
      kind ? { character: kind.character, creatureId: kind.character, name: kind.name, moodBefore: 'neutral' as const, moodAfter, opinion: 0 } : [],
    ),
    messages: script.flatMap(([kind, text], at) => (kind ? { id: `${at}`, order: at + 1, from: kind.name, to: [], text, sentiment: 0 } : [])),
  };
}
