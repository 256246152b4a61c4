import { serve, step, stored, when } from './mutation.mjs';

const elements = stored('elements');
const heads = stored('heads');
const tails = stored('tails');

serve({
  writes: {
    enqueue({ key, value }) {
      const tail = tails.get(key) ?? 0;
      return step('enqueue', () => {
        elements.set(`${key} ${tail}`, value);
        tails.set(key, tail + 1);
      });
    },
    dequeue({ key }) {
      const head = heads.get(key) ?? 0;
      if (!when('not-empty', head < (tails.get(key) ?? 0))) return null;
      return step('dequeue', () => {
        heads.set(key, head + 1);
        return elements.get(`${key} ${head}`);
      });
    },
  },
});
