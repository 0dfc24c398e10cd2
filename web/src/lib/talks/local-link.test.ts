import { expect, test } from 'vitest';
import { isLocalLink } from './local-link';

test.each(['127.0.0.1', '127.1', 'LOCALHOST', 'parlor.localhost', '[::1]', '0.0.0.0'])('a link to %s is local', (host) => {
  expect(isLocalLink(`http://${host}:8000/invite/x`)).toBe(true);
});

test.each(['192.168.1.20', 'localhost.example', '127.0.0.1.example', '[fd00::1]'])('a link to %s can be shared', (host) => {
  expect(isLocalLink(`http://${host}:8000/invite/x`)).toBe(false);
});
