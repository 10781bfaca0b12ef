"""The law that a member's status has to keep in each event: it says what the clients see.

The functions take a report of watcher.py. README.md has the law in words.
"""

STATUSES = ("well", "warning", "critical")
NOTICE = 15  # seconds for the status to follow the beginning or the end of an outage
RECOVERY = 30  # seconds from the repair until all members are well
EARLY = 2  # seconds; a client finds an outage only by its next request
SILENCE = 3  # seconds without an answer, from which a member counts as away
LATE = "although the repair was at"  # words of the breach of RECOVERY


def list_spans(report):
    """The member, the first and the last time, the status and the summary of each span."""
    return [(member, *span) for member, spans in report["statuses"].items() for span in spans]


def find_worst(results):
    """The worst status of any member in some results. A result has its report under 'status'."""
    return max((span[3] for result in results if "status" in result
                for span in list_spans(result["status"])), key=STATUSES.index, default="-")


def is_justified(first, last, causes):
    """Whether the causes, which are periods, leave no gap from the first to the last time."""
    for start, end in sorted(causes):
        if start - EARLY <= first <= end + NOTICE:
            first = end + NOTICE
            if first >= last:
                return True
    return False


def find_return(spans, moment):
    """Since when a member has answered without a break. It could notice nothing before that."""
    for first, last, *_ in reversed(spans):
        if first < moment < last + SILENCE:
            moment = first
    return moment


def find_breaches(report, planned):
    """A sentence for each breach."""
    breaches = []
    for member, first, last, status, summary in list_spans(report):
        says = f"from {first:g} to {last:g} s, {member} is {status} ({summary})"
        cut_off = [[end, end] for name, end in report.get("openings", []) if name == member]
        if status == "critical" and not is_justified(
                first, last, report["outages"] + report["risks"] + cut_off):
            breaches.append(f"{says}, although clients are served")
        aware = max(first, find_return(report["statuses"][member], first) + NOTICE)
        if status == "well" and any(max(aware, start + NOTICE) <= min(last, end - EARLY)
                                    for start, end in report["outages"]):
            breaches.append(f"{says}, although clients are unserved")
        if status != "well" and last > report["repaired"] + RECOVERY:
            breaches.append(f"{says}, {LATE} {report['repaired']:g} s")
    breaches += [f"{member} does not answer after the repair"
                 for member, spans in report["statuses"].items()
                 if not spans or spans[-1][1] + SILENCE < report["repaired"]]
    if planned:
        breaches += [f"at {moment:g} s, planned work makes {member} send a trap ({text})"
                     for moment, member, text in report["alarms"]]
    return breaches
