import Conf from 'conf';

export function open({ directory }) {
  const config = new Conf({ cwd: directory });
  const read = (list) => config.get(list, []);
  return { read, add: (list, item) => config.set(list, [...read(list), item]) };
}
