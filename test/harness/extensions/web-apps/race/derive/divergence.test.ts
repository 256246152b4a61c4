import { expect, test } from 'vitest';
import { isSameResponse } from '../../../../../../harness/extensions/web-apps/race/derive/replay/divergence.ts';

test.each([
  ['https://shop.test/orders/7#top', '/orders/12', true],
  ['/s/aBcdEf', '/s/x9Kq2p', true],
  ['/post.php?post=4&done=1', '/post.php?done=1&post=9', true],
  ['/events/night-ebrsy', '/events/night-fbu7n', true],
  ['/account/posts', '/account/login', false],
  ['/orders/7', '/orders/new', false],
  ['/Home/Index', '/Account/Login', false],
  ['/', '/login', false],
  ['/cart', '/cart?error=expired', false],
])('a redirect to %s is repeated by one to %s: %s', (redirect, location, isSame) => {
  const answer = { kind: 'ok', status: 302, request: '', body: { location } } as const;
  expect(isSameResponse({ status: 302, hasErrors: false, redirect }, answer)).toBe(isSame);
});
