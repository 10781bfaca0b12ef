"""The jobs of integrations/slurm-jobs on a pool of three nodes."""

import os
import shutil
import subprocess

import pytest

from compute import Pool
from daemon import SOURCE

pytestmark = pytest.mark.engine("Slurm")

EXAMPLES = SOURCE / "integrations" / "slurm-jobs"


@pytest.fixture(name="pool", scope="module")
def fixture_pool(tmp_path_factory):
    """Nodes with two CPUs each, configured by hand: the jobs are what is tested."""
    with Pool(tmp_path_factory.mktemp("pool")) as pool:
        with open(pool.conf, "a", encoding="utf-8") as conf:
            conf.write("ClusterName=lab\nSlurmctldHost=head1(10.77.0.201)\n"
                       "NodeName=n[1-3] NodeAddr=10.77.0.[1-3] CPUs=2\n"
                       "PartitionName=all Nodes=ALL Default=YES\n")
        pool.head.run("slurmctld")
        pool.start_nodes()
        yield pool


def run(pool, name, *arguments):
    done = subprocess.run([*pool.head.prefix, str(EXAMPLES / name), *map(str, arguments)],
                          check=False, capture_output=True, text=True, timeout=240,
                          env={**os.environ, "SLURM_CONF": "/etc/slurm/slurm.conf"})
    assert not done.returncode, done.stdout + done.stderr
    return done.stdout


def test_a_molecule_gets_its_shape(pool, tmp_path):
    shutil.copy(EXAMPLES / "water.dat", tmp_path)
    shown = run(pool, "molecule", tmp_path / "water.dat")
    assert "-59.24" in shown and "1.86" in shown  # kcal/mol and debye, by AM1


def test_a_picture_is_made_in_strips(pool, tmp_path):
    picture, whole = tmp_path / "picture.ppm", tmp_path / "whole.ppm"
    run(pool, "picture", EXAMPLES / "picture.pov", picture, 160, 120, 5)
    subprocess.run(["povray", f"+I{EXAMPLES / 'picture.pov'}", f"+O{whole}", "+W160", "+H120",
                    "+FP", "-D", "-GA"], check=True, capture_output=True, timeout=60)
    size = 160 * 120 * 3
    assert picture.read_bytes()[-size:] == whole.read_bytes()[-size:]


def test_processes_on_several_nodes_simulate_heat(pool, tmp_path):
    assert run(pool, "simulation", tmp_path) == "3 processes, mean temperature 50.0\n"
