# frozen_string_literal: true

# Reports the requests of Rack::Test, which Rails' integration tests and request specs use too.
# docs/reference/test-recording.md describes the protocol.
module FaultlineRecorder
  SOCKET = ENV['FAULTLINE_RECORDER']

  class << self
    def record(env)
      # Only now, so that Bundler has chosen their versions.
      require 'json'
      require 'socket'
      body = env['rack.input']&.read || ''
      env['rack.input']&.rewind
      UNIXSocket.open(SOCKET) do |socket|
        tell(socket, request_of(env))
        response = yield
        tell(socket, body: [body].pack('m0'), response: response_of(response))
        response
      end
    end

    private

    def tell(socket, message)
      socket.write("#{JSON.generate(message)}\n")
      socket.read(1)
    end

    def text(value)
      value.to_s.dup.force_encoding('UTF-8').scrub
    end

    def request_of(env)
      names = env.keys.grep(/\A(HTTP_(?!VERSION)|CONTENT_)/)
      place = caller_locations.reverse.find { |one| one.path =~ /_(test|spec)\.rb\z/ && one.path !~ %r{/gems/} }
      {
        method: env['REQUEST_METHOD'],
        path: text("#{env['PATH_INFO']}?#{env['QUERY_STRING']}").chomp('?'),
        headers: names.map { |name| [name.to_s.delete_prefix('HTTP_').tr('_', '-'), text(env[name])] },
        test: place && "#{place.path.delete_prefix("#{Dir.pwd}/")}:#{place.lineno}",
        worker: Process.pid.to_s,
        environment: ENV.map { |name, value| [text(name), text(value)] }.to_h
      }
    end

    def response_of(response)
      headers = response.headers.to_h.flat_map do |name, value|
        text(Array(value).join("\n")).split("\n").map { |line| [name, line] }
      end
      { status: response.status, headers: headers, body: [response.body.to_s].pack('m0') }
    end
  end

  # Prepended to Rack::Test::Session as soon as that is defined.
  module Session
    private

    def process_request(uri, env, &block)
      jar = (@rack_mock_session || self).cookie_jar
      env['HTTP_COOKIE'] ||= jar.for(uri)
      FaultlineRecorder.record(env) { super(uri, env, &block) }
    end
  end

  name_of = Module.instance_method(:name)
  trace = TracePoint.new(:end) do |point|
    next unless name_of.bind(point.self).call == 'Rack::Test::Session'

    point.self.prepend(Session)
    trace.disable
  end
  trace.enable if SOCKET
end
