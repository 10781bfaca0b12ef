"""Builds one recipe, and plays events on it: year_play.py FOLDER INSTALLATION RECIPE EVENT...

year_main.py starts this in namespaces of its own.
"""

import sys
from pathlib import Path

from playing import play_events
from year_directors import Bgp, Heartbeat
from year_events import EVENTS
from year_pool import Pool
from year_volumes import ClusteredDatabase, Database, Gfs2, Nfs

# The recipes with pacemaker need the most processor time. In this order, they seldom overlap.
RECIPES = {"nfs": Nfs, "db-vrrp": Database, "heartbeat": Heartbeat, "gfs2": Gfs2,
           "db-pacemaker": ClusteredDatabase, "bgp": Bgp, "slurm": Pool}


def main(folder, installation, name, *names):
    recipe = RECIPES[name](Path(folder))

    def set_up():
        recipe.set_up(Path(installation))
        recipe.watch_status(recipe.members)
        recipe.on_both(lambda node: node.save())
    play_events(recipe, set_up, lambda event: recipe.play(EVENTS[event]), names)


if __name__ == "__main__":
    main(*sys.argv[1:])
