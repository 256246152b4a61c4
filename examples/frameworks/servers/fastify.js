import fastify from 'fastify';

export default function listen(host, port, lists) {
  const app = fastify({ logger: { level: 'error' } });
  app.get('/:list', (request) => lists.read(request.params.list));
  app.post('/:list', async (request) => {
    await lists.add(request.params.list, request.body.item);
    return {};
  });
  return app.listen({ host, port });
}
