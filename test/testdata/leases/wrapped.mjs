import { builtInWorkload, defineWorkload, generators } from 'faultline';

const lock = builtInWorkload('lock');

export default defineWorkload({
  ...lock,
  name: 'wrapped',
  load: () => generators.limit(300, lock.load()),
  final: (nodes, keys) => lock.final(nodes, keys),
});
