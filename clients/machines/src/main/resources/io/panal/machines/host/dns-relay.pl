# dns-relay.pl BRIDGE ADDRESS
#
# Relays the DNS queries of a bridge's machines to the host's name servers, until the bridge is gone. Returns once it
# listens, or at once if a name server or another relay has the port. Uses only modules of perl-base.
use strict;
use IO::Select;
use IO::Socket::IP;
use POSIX ();

my ($bridge, $address) = @ARGV;
my ($SO_BINDTODEVICE, $NOBODY, $QUERIES_MAX, $TIMEOUT_SECONDS) = (25, 65534, 64, 2);

sub listen_on {
    my $socket = IO::Socket::IP->new(LocalHost => $address, LocalPort => 53, @_);
    exit 0 if !$socket && $!{EADDRINUSE};
    $socket && setsockopt($socket, SOL_SOCKET, $SO_BINDTODEVICE, $bridge) or die "DNS relay on $address: $!\n";
    return $socket;
}

# Reads a message with the length that precedes it over TCP.
sub read_message {
    my ($stream) = @_;
    read($stream, my $length, 2) == 2 or return '';
    read($stream, my $message, unpack('n', $length));
    return $length . $message;
}

# Returns the response of the first of the host's servers that responds, or else an empty string.
sub forward {
    my ($protocol, $query) = @_;
    my @servers;
    if (open(my $file, '<', '/etc/resolv.conf')) { @servers = map { /^nameserver\s+([^\s#;]+)/ } <$file> }
    for my $host (@servers ? @servers : '127.0.0.1') {
        my $server = IO::Socket::IP->new(PeerHost => $host, PeerPort => 53, Proto => $protocol, Timeout => $TIMEOUT_SECONDS);
        $server && syswrite($server, $query) && IO::Select->new($server)->can_read($TIMEOUT_SECONDS) or next;
        my $response = '';
        $protocol eq 'tcp' ? ($response = read_message($server)) : sysread($server, $response, 65535);
        return $response if length $response;
    }
    return '';
}

my $udp = listen_on(Proto => 'udp');
my $tcp = listen_on(Proto => 'tcp', Listen => 16, ReuseAddr => 1, Blocking => 0);
my $index = sub { open(my $file, '<', "/sys/class/net/$bridge/ifindex") or return ''; return scalar <$file> };
my $own_index = $index->();
exit 0 if fork // die "DNS relay: $!\n";
POSIX::setsid();
chdir '/';
open($_, '+<', '/dev/null') for *STDIN, *STDOUT, *STDERR;
$) = "$NOBODY $NOBODY";
POSIX::setgid($NOBODY) && POSIX::setuid($NOBODY) or exit 1;
$0 = "panal-dns-relay $bridge";

my $children = 0;
while ($own_index && $index->() eq $own_index) {
    for my $socket (IO::Select->new($udp, $tcp)->can_read(0.5)) {
        my $query;
        my $client = $socket == $udp ? recv($udp, $query, 65535, 0) : $tcp->accept;
        $children-- while waitpid(-1, POSIX::WNOHANG()) > 0;
        next if !$client || $children >= $QUERIES_MAX;
        my $child = fork // next;
        if ($child) { $children++; next }
        alarm 10;
        if ($socket == $tcp) {
            $client->blocking(1);
            while (length($query = read_message($client))) { syswrite($client, forward('tcp', $query)) or last }
        } elsif (length $query >= 12) {
            # Without a response, the query returns with the flags of SERVFAIL.
            send($udp, forward('udp', $query) || substr($query, 0, 2) . "\x81\x82" . substr($query, 4), 0, $client);
        }
        exit 0;
    }
    $children-- while waitpid(-1, POSIX::WNOHANG()) > 0;
}
