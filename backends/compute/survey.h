/*
 * The survey of a change: the jobs and reservations that Slurm's tools print, and what a person is
 * told about those in the way.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_COMPUTE_SURVEY_H
#define NORIA_COMPUTE_SURVEY_H

#include "backends/compute/model/impact.h"

/** The format of squeue for compute_survey_job(). */
#define COMPUTE_JOB_FORMAT "%i|%T|%P|%N|%n|%x"

/** Count the job of a line of squeue. Other lines are ignored. */
void compute_survey_job(struct conf_impact *impact, const char *line);

/** Count the reservation of a line of "scontrol --oneliner show reservation". The same. */
void compute_survey_reservation(struct conf_impact *impact, const char *line);

/** @return REFUSED, with advice, if the change would end jobs or reservations. */
enum outcome compute_survey_judge(const struct conf_impact *impact, struct error *err);

/**
 * Write the sentences about what the file keeps; "" if it keeps nothing.
 * @param saved_name The name that the cluster keeps, or "".
 */
void compute_survey_kept(const struct conf_impact *impact, const char *saved_name, char *text,
                         size_t size);

#endif
