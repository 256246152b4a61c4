// The service of leases.yaml, defined by functions that name none of their arguments.
import { defineSystem } from 'faultline';

const post = (path) => async (url, fields) => {
  const response = await fetch(url + path, { method: 'POST', body: JSON.stringify(fields) });
  return (await response.json()).result;
};

export default defineSystem({
  name: 'functions',
  nodes: 1,
  directory: import.meta.dirname,
  options: {
    design: { summary: 'how leases end', default: 'exact', values: ['exact', 'capped', 'fixed'] },
    restart: { summary: 'what a restart does to long leases', default: 'keeps', values: ['keeps', 'forgets'] },
  },
  start: ({ port, directory, options }) => ({
    command: ['node', 'server.mjs', port, directory, options.design, options.restart],
  }),
  connect: ({ host, port }) => `http://${host}:${port}`,
  status: async (url) => (await fetch(url)).ok,
  operations: { acquire: post('/acquire'), release: post('/release') },
});
