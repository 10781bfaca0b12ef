noria_optional_engine("compute pools, by Slurm")
