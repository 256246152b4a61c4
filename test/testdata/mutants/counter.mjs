import { serve, step, stored, when } from './mutation.mjs';

const totals = stored('totals');

function put(key, total) {
  totals.set(key, total);
  return step('response', () => totals.get(key));
}

serve({
  reads: { read: ({ key }) => totals.get(key) ?? 0 },
  writes: {
    add({ key, delta }) {
      if (when('absent', totals.get(key) === undefined)) return step('create', () => put(key, delta));
      const total = totals.get(key) ?? 0;
      return step('add', () => put(key, total + delta));
    },
  },
});
