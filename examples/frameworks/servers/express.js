import express from 'express';

export default function listen(host, port, lists) {
  const app = express().use(express.json());
  app.get('/:list', async (request, response) => response.json(await lists.read(request.params.list)));
  app.post('/:list', async (request, response) => {
    await lists.add(request.params.list, request.body.item);
    response.json({});
  });
  app.listen(port, host);
}
