import { serve } from '../lines.js';

export default function listen(host, port, lists) {
  serve(host, port, ({ list, item }) => (item === undefined ? lists.read(list) : lists.add(list, item)));
}
