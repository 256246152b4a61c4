require 'json'
require 'rack/test'

ENV['SET_BY_TESTS'] = 'yes'
app = ->(env) { [201, { 'set-cookie' => 'session=1' }, [{ got: JSON.parse(env['rack.input'].read)['sent'] }.to_json]] }
response = Rack::Test::Session.new(app).post('/orders?page=2', '{"sent":1}', 'CONTENT_TYPE' => 'application/json')
exit response.body == '{"got":1}'
