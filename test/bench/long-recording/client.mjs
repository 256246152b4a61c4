/** Sends 40 requests for each of the tables in its arguments. */
const post = async (path) => (await fetch(`${process.env.BASE_URL}/${path}`, { method: 'POST' })).json();

for (const table of process.argv.slice(2))
  for (const title of ['a', 'b', 'c', 'd', 'e']) {
    const { id } = await post(`create/${table}`);
    for (const action of ['read', 'rename', 'take', 'take', 'take', 'read', 'delete'])
      await post(`${action}/${table}?id=${id}&title=${title}`);
  }
