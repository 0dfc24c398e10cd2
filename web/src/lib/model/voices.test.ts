import { expect, test } from 'vitest';
import { timeOfDay } from '../format';
import { whoSpeaks } from './voices';

const ownLife = { usesModel: true, model: 'small', partlyScripted: false, scriptedWhenWatched: false, canSwitch: true, callsPerHour: 900, callsPerDayMax: 1_000 };

test('the status names the model only while the day has calls left, and then says when they return', () => {
  expect(whoSpeaks({ ownLife })).toBe('From now on: small');

  const spentUntil = '2027-01-06T00:00:00Z';
  expect(whoSpeaks({ ownLife: { ...ownLife, spentUntil } })).toBe(`Today’s calls are spent until ${timeOfDay(spentUntil)}`);
});
