# Speaks enough of MySQL's protocol to accept any login on a Unix socket, and to show the variables that a test has chosen.
use strict;
use IO::Socket::UNIX;

open my $log, '>>', '/run/log/server' or die $!;
open my $file, '<', '/run/test/variables' or die $!;
my %variables = split /\0/, do { local $/; <$file> }, -1;
my $listener = IO::Socket::UNIX->new(Local => $ARGV[0], Listen => 5) or die $!;
my ($client, $sequence);
$SIG{PIPE} = 'IGNORE';
$SIG{TERM} = sub { exit };
$log->autoflush;
print $log "listening\n";

sub put { print $client substr(pack('V', length $_), 0, 3), chr($sequence++ % 256), $_ for @_ }

sub get {
    read($client, my $header, 4) == 4 or return undef;
    $sequence = ord(substr $header, 3) + 1;
    read $client, my $body, unpack('V', $header) & 0xffffff;
    return $body;
}

sub text { join '', map { (length $_ < 251 ? chr length $_ : "\xfc" . pack 'v', length $_) . $_ } @_ }

sub column { text('def', '', '', '', $_[0], '') . pack 'CvVCvCv', 12, 45, 65535, 253, 0, 0, 0 }

my $ok = "\0\0\0\2\0\0\0";
my $end = "\xfe\0\0\2\0";
while ($client = $listener->accept) {
    $sequence = 0;
    put pack 'CZ*Va8xvCvvCx10Z*Z*', 10, '8.4.0', 1, 'a' x 8, 0x8281, 45, 2, 0xb, 21, 'b' x 12, 'mysql_native_password';
    my $login = get() // next;
    print $log $login =~ /root\0\x14/ ? "login with a password\n" : "login\n";
    put $ok;
    while (defined(my $command = get())) {
        last if $command eq "\1";
        if ($variables{refusal} && $command =~ /CREATE USER/) {
            put pack('Cv', 255, 1290) . "#HY000$variables{refusal}";
        } elsif ($command !~ /SHOW GLOBAL VARIABLES/) {
            put $ok;
        } elsif ($variables{requested_file}) {
            put "\xfb$variables{requested_file}";
            print $log get(), "\n";
            last;
        } else {
            put "\2", column('name'), column('value'), $end, (map { text($_, $variables{$_}) } keys %variables), $end;
        }
    }
    close $client;
}
