import { serve, step, stored, when } from './mutation.mjs';

const leases = stored('leases');
const counters = stored('tokens');
const renewedMs = new Map();
const startedMs = performance.now();

/** After a restart, every lease starts again. */
const isLive = (lock) => performance.now() < (renewedMs.get(lock) ?? startedMs) + leases.get(lock)?.ttlMs;

function hold(lock, lease) {
  leases.set(lock, lease);
  renewedMs.set(lock, performance.now());
  return true;
}

function grant(lock, ttlMs) {
  const token = (counters.get('last') ?? 0) + 1;
  counters.set('last', token);
  hold(lock, { token, ttlMs });
  return { token };
}

function free(lock) {
  leases.set(lock, undefined);
  return true;
}

serve({
  writes: {
    acquire({ lock, ttlMs }) {
      if (when('free', leases.get(lock) === undefined)) return step('acquire', () => grant(lock, ttlMs));
      return when('expired', !isLive(lock)) ? step('takeover', () => grant(lock, ttlMs)) : { held: true };
    },
    renew({ lock, token }) {
      const lease = leases.get(lock);
      if (!when('renew-holder', lease?.token === token)) return false;
      return when('renew-live', isLive(lock)) ? step('renew', () => hold(lock, lease)) : !free(lock);
    },
    release({ lock, token }) {
      if (!when('release-holder', leases.get(lock)?.token === token)) return false;
      return when('release-live', isLive(lock)) ? step('release', () => free(lock)) : !free(lock);
    },
  },
});
