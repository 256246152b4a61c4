// Each client posts { sent: 1 } to /orders?page=2, and gets { got: 1 } with the status 201 and a cookie.
const url = '/orders?page=2';
const cookie = 'session=1';
process.env.SET_BY_TESTS = 'yes';

async function hono({ Hono }) {
  const app = new Hono().post('/orders', async (c) =>
    c.json({ got: (await c.req.json()).sent }, 201, { 'set-cookie': cookie }),
  );
  await app.request(url, { method: 'POST', body: '{"sent":1}' });
}

module.exports = {
  async supertest() {
    const express = require('express');
    const app = express().post('/orders', express.json(), (request, response) =>
      response.status(201).set('set-cookie', cookie).json({ got: request.body.sent }),
    );
    await require('supertest')(app).post(url).send({ sent: 1 }).expect(201, { got: 1 });
  },
  async nest() {
    const { Body, Controller, Header, Module, Post } = require('@nestjs/common');
    class Orders {
      create(body) {
        return { got: body.sent };
      }
    }
    class App {}
    const method = Object.getOwnPropertyDescriptor(Orders.prototype, 'create');
    Body()(Orders.prototype, 'create', 0);
    for (const decorate of [Post(), Header('set-cookie', cookie)]) decorate(Orders.prototype, 'create', method);
    Controller('orders')(Orders);
    Module({ controllers: [Orders] })(App);
    const app = await require('@nestjs/core').NestFactory.create(App, { logger: false });
    await app.init();
    await require('supertest')(app.getHttpServer()).post(url).send({ sent: 1 }).expect(201);
  },
  async fastify() {
    const app = require('fastify')().post('/orders', (request, reply) =>
      reply.code(201).header('set-cookie', cookie).send({ got: request.body.sent }),
    );
    await app.inject({ method: 'POST', url, payload: { sent: 1 } });
  },
  hono,
};
