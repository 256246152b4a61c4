/** Sends the requests in its argument one after another, as an API test would. */
const cookies = new Map();
for (const { method, path, client } of JSON.parse(process.argv[2])) {
  const headers = cookies.has(client) ? { cookie: cookies.get(client) } : {};
  const response = await fetch(process.env.BASE_URL + path, { method, headers });
  await response.text();
  if (response.headers.has('set-cookie')) cookies.set(client, response.headers.get('set-cookie'));
}
