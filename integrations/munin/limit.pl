# Return a default limit, or '0:' if only planned work breaks it: the node's status is well, or is a
# warning during a maintenance. Without any limit, Munin would not end an earlier alert.
# The build copies this function into each plugin that uses it, below $NORIA and $session.
sub limit {
    my ($range, $broken) = @_;
    return $range if !$broken;
    my ($status, $duty) = map { $session->get_single("$NORIA.1.$_.0") // '' } 11, 13;
    return $status eq '0' || ($status eq '1' && $duty eq '2') ? '0:' : $range;
}
