#!/usr/bin/perl
# Registers over HTTP, kept in files. Unlike Node.js, Perl leaves the limits and signal mask that it inherits alone.
use strict;
use IO::Select;
use IO::Socket::INET;
use Socket;

my $listener = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$ARGV[0]", Listen => 64, ReuseAddr => 1) or die $!;
socket(my $systemd, AF_UNIX, SOCK_DGRAM, 0);
while (1) {
  send($systemd, 'WATCHDOG=1', 0, pack_sockaddr_un($ENV{NOTIFY_SOCKET})) if $ENV{WATCHDOG_USEC};
  IO::Select->new($listener)->can_read(0.1) or next;
  my $client = $listener->accept or next;
  IO::Select->new($client)->can_read(0.1) or next;
  sysread($client, my $request, 4096);
  my ($key, $value) = $request =~ m{^\w+ /(\w*)/?(\w*)};
  my $file = "/tmp/register-$key";
  if (length $value) { symlink($value, "$file.$$"); rename("$file.$$", $file) }
  my $body = readlink($file) // 'null';
  send($client, "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: ${\ length $body}\r\n\r\n$body", MSG_NOSIGNAL);
}
