import { serve, step, stored, when } from './mutation.mjs';

const sets = stored('sets');

serve({
  reads: { read: ({ key }) => sets.get(key) ?? [] },
  writes: {
    add({ key, value }) {
      const elements = sets.get(key) ?? [];
      if (when('absent', elements.length === 0)) return step('create', () => sets.set(key, [value]));
      return step('add', () => sets.set(key, [...elements, value]));
    },
  },
});
