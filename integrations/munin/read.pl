# Return the number in a scalar object, or undef. Munin's own function can return 'noSuchInstance'.
# The build copies these three functions into each plugin, below $NORIA.
sub figure {
    my ($session, $id) = @_;
    my $value = $session->get_single("$NORIA.$id.0");
    return ($value // '') =~ /^\d+$/ ? $value : undef;
}

# Return the values of a column by the row's index. Die if the agent's answer is lost or broken.
sub column {
    my ($session, $id) = @_;
    # Net::SNMP drops an answer of more than 1,472 octets by default, and long texts exceed that.
    $session->max_msg_size(65535);
    my $oid   = "$NORIA.$id";
    my $found = $session->get_table(-baseoid => $oid, $session->version ? (-maxrepetitions => 25) : ());
    die "The column $oid cannot be read: ", $session->error, "\n"
        unless $found || $session->error =~ /table is empty/;
    return { map { substr($_, length "$oid.") => $found->{$_} } keys %{ $found // {} } };
}

# Return the rows of a table by their index. $names gives each wanted column's number a name.
sub table {
    my ($session, $entry, $names) = @_;
    my %rows;
    foreach my $number (keys %$names) {
        my $values = column($session, "$entry.$number");
        $rows{$_}{ $names->{$number} } = $values->{$_} foreach keys %$values;
    }
    return \%rows;
}
