/*
 * Surveys what a change of the pool would affect: parses the jobs and reservations that Slurm's
 * tools print, and writes the messages about those that block the change.
 *
 * The functions are pure. Any thread.
 */
#ifndef NORIA_COMPUTE_SURVEY_H
#define NORIA_COMPUTE_SURVEY_H

#include "backends/compute/model/impact.h"

/** The squeue output format that compute_survey_job() parses. */
#define COMPUTE_JOB_FORMAT "%i|%T|%P|%N|%n|%x"

/** Add the job in a line of squeue's output to `impact`. Lines that are not jobs are ignored. */
void compute_survey_job(struct conf_impact *impact, const char *line);

/**
 * Add the reservation in a line of "scontrol --oneliner show reservation" to `impact`. Lines that
 * are not reservations are ignored.
 */
void compute_survey_reservation(struct conf_impact *impact, const char *line);

/**
 * Return REFUSED if the change would kill jobs or delete reservations. `err` then says what the
 * user can do.
 */
enum outcome compute_survey_judge(const struct conf_impact *impact, struct error *err);

/**
 * Write a message about the parts of a change that are postponed, such as the removal of a node
 * that still has jobs. Write "" if there are none.
 * @param saved_name The cluster name in Slurm's saved state, if the cluster must keep that name.
 *     Otherwise "".
 */
void compute_survey_kept(const struct conf_impact *impact, const char *saved_name, char *text,
                         size_t size);

#endif
