# The routes `invoice` and `twoTags` of app.mjs, with Sidekiq.
require 'pg'
require 'sidekiq'
require 'webrick'

def transaction(&work)
  db = PG.connect(ENV['DATABASE_URL'])
  db.transaction(&work)
ensure
  db&.close
end

class MailJob
  include Sidekiq::Worker
  sidekiq_options retry: 0

  def perform(id)
    result = transaction { |db| db.exec_params('update invoices set is_mailed = true where id = $1', [id]) }
    raise 'no such invoice' if result.cmd_tuples.zero?
  end
end

class TagJob
  include Sidekiq::Worker

  def perform(fixed)
    transaction do |db|
      db.exec('select pg_advisory_xact_lock(1)') if fixed
      db.exec("insert into tags (name) values ('new')") if db.exec('select id from tags').none?
    end
  end
end

def invoice(fixed)
  id = nil
  transaction do |db|
    id = db.exec('insert into invoices default values returning id').getvalue(0, 0)
    MailJob.perform_async(id) unless fixed
  end
  MailJob.perform_async(id) if fixed
end

if ENV['PORT']
  server = WEBrick::HTTPServer.new(BindAddress: '127.0.0.1', Port: ENV['PORT'])
  server.mount_proc('/') do |request|
    fixed = request.query_string.to_s.include?('fixed')
    invoice(fixed) if request.path == '/invoice'
    2.times { TagJob.perform_async(fixed) } if request.path == '/twoTags'
  end
  server.start
end
