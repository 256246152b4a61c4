import { serve } from '@hono/node-server';
import { Hono } from 'hono';

export default function listen(hostname, port, lists) {
  const app = new Hono();
  app.get('/:list', async (context) => context.json(await lists.read(context.req.param('list'))));
  app.post('/:list', async (context) => {
    await lists.add(context.req.param('list'), (await context.req.json()).item);
    return context.json({});
  });
  serve({ fetch: app.fetch, hostname, port });
}
