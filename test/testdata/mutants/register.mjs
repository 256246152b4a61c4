import { serve, step, stored, when } from './mutation.mjs';

const values = stored('values');
/** The version of the latest write of a key that was deleted. */
const tombstones = stored('tombstones');

const exists = (key) => values.get(key) !== undefined && values.get(key).version !== tombstones.get(key);

function put(key, value) {
  values.set(key, { value, version: (values.get(key)?.version ?? 0) + 1 });
  return true;
}

function remove(key) {
  tombstones.set(key, values.get(key)?.version);
  return true;
}

serve({
  reads: { read: ({ key }) => (when('read-exists', exists(key)) ? values.get(key)?.value : null) },
  writes: {
    write({ key, value }) {
      put(key, value);
    },
    cas({ key, from, to }) {
      if (from === null) return when('create-absent', !exists(key)) && step('create', () => put(key, to));
      if (!when('swap-exists', exists(key)) || !when('swap-matches', values.get(key)?.value === from)) return false;
      return step('swap', () => put(key, to));
    },
    delete({ key }) {
      return when('delete-exists', exists(key)) && step('delete', () => remove(key));
    },
    compareAndDelete({ key, from }) {
      return when('delete-matches', values.get(key)?.value === from) && step('conditional-delete', () => remove(key));
    },
  },
});
